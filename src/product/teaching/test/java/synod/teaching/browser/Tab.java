package synod.teaching.browser;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.remote.RemoteWebDriver;
import synod.platform.concurrent.Poll;

/** What a test can do in the tab of any browser. */
public abstract class Tab implements AutoCloseable {
  public abstract RemoteWebDriver driver();

  @Override
  public abstract void close();

  public WebElement id(String id) {
    return driver().findElement(By.id(id));
  }

  public String text(String id) {
    return id(id).getText();
  }

  public void click(String selector) {
    driver().findElement(By.cssSelector(selector)).click();
  }

  /** Replaces the text of an input field. */
  public void fill(String id, String text) {
    id(id).clear();
    id(id).sendKeys(text);
  }

  /** Returns the value of a JavaScript expression. */
  public Object evaluate(String expression) {
    return driver().executeScript("return " + expression);
  }

  /** Waits until the text of the element with the given ID matches a regular expression. */
  public void await(String id, String regex, Duration timeout) {
    await("document.getElementById('" + id + "').textContent.match(/" + regex + "/)", timeout);
  }

  /** Waits until a JavaScript expression evaluates to true. */
  public void await(String expression, Duration timeout) {
    await(
        expression,
        () -> Boolean.TRUE.equals(driver().executeScript("return !!(" + expression + ")")),
        timeout);
  }

  /** Waits for the row of a key or folder, and clicks it. */
  public void clickKey(String label, Duration timeout) {
    await(
        label,
        () ->
            Boolean.TRUE.equals(
                driver()
                    .executeScript(
                        "return [...document.querySelectorAll('#keys button')].some(row => row.ariaLabel === arguments[0] && (row.click(), true))",
                        label)),
        timeout);
  }

  /** Waits until a condition holds. */
  public void await(String name, BooleanSupplier condition, Duration timeout) {
    if (!Poll.until(timeout, Duration.ofMillis(20), condition::getAsBoolean)) {
      throw new AssertionError("waited in vain for " + name + "; the page shows " + page());
    }
  }

  private String page() {
    return driver().findElement(By.tagName("body")).getText();
  }

  /** Simulates showing or hiding the tab. */
  public void setVisible(boolean isVisible) {
    driver()
        .executeScript(
            "Object.defineProperty(document, 'hidden', { configurable: true, value: arguments[0] });"
                + " document.dispatchEvent(new Event('visibilitychange'))",
            !isVisible);
  }
}
