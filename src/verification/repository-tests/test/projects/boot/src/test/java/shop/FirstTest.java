package shop;

class FirstTest extends ShopTestBase {}
