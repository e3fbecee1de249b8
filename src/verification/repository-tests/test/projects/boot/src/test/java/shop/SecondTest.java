package shop;

class SecondTest extends ShopTestBase {}
