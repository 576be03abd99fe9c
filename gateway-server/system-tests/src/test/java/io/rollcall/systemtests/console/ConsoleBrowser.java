package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.setDefaultAssertionTimeout;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.Cookie;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.console.PageChecks.Display;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.JvmSetup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that gives each test a tab in the locally installed Chromium, and resets the browser after the
 * test. All tests in a run share one browser and one window, because opening a window takes about a second of CPU time.
 * A class that registers this extension must be tagged {@code browser}.
 */
final class ConsoleBrowser implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback {
    static final Path SCREENSHOTS = Path.of("target/screenshots");
    private static final String SESSION_COOKIE = "__Host-rollcall";

    private final List<String> errors = new ArrayList<>();
    private BrowserContext window;
    private Page tab;

    /** The browser that all tests share. JUnit closes it at the end of the test run. */
    private record Chromium(Playwright playwright, BrowserContext window) implements AutoCloseable {
        static Chromium launch(Path executable) {
            Playwright playwright = Playwright.create(
                    new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
            try {
                BrowserType.LaunchOptions options = new BrowserType.LaunchOptions()
                        .setExecutablePath(executable)
                        .setArgs(List.of("--no-sandbox", "--disable-gpu"));
                BrowserContext window = playwright
                        .chromium()
                        .launch(options)
                        .newContext(new Browser.NewContextOptions().setIgnoreHTTPSErrors(true));
                window.setDefaultTimeout(JvmSetup.TIMEOUT.toMillis());
                window.newPage(); // This empty tab keeps the window open.
                return new Chromium(playwright, window);
            } catch (RuntimeException e) {
                playwright.close();
                throw e;
            }
        }

        @Override
        public void close() {
            try (playwright) {
                window.browser().close();
            }
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Path executable = Path.of(Tool.CHROMIUM.path());
        setDefaultAssertionTimeout(JvmSetup.TIMEOUT.toMillis());
        window = context.getRoot()
                .getStore(ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(Chromium.class, _ -> Chromium.launch(executable), Chromium.class)
                .window();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        errors.clear();
        tab = window.newPage();
        tab.onConsoleMessage(message -> {
            if (message.type().equals("error")) {
                errors.add(message.text());
            }
        });
        tab.onPageError(errors::add);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        try (Page used = tab) {
            // Clear the theme that is saved in local storage. A leftover theme would affect any later test whose
            // console happened to listen on the same port.
            used.evaluate("location.protocol === 'https:' && localStorage.clear()");
        } finally {
            window.clearCookies();
            window.clearPermissions();
        }
    }

    /** Returns the test's tab after setting its color scheme and window width. */
    Page tab(ColorScheme scheme, int width) {
        new Display(scheme, width).applyTo(tab);
        return tab;
    }

    /**
     * Returns the JavaScript errors, failed requests and Content Security Policy violations that occurred during this
     * test.
     */
    List<String> errors() {
        return List.copyOf(errors);
    }

    /**
     * Sets the cookie of a session that was created outside the browser, so that the test can skip the sign-in page.
     */
    static void useSession(Page page, String console, String session) {
        page.context().addCookies(List.of(new Cookie(SESSION_COOKIE, session).setUrl(console + "/")));
    }

    /** Fills in the sign-in form as the administrator, and submits it. */
    static void signIn(Page page, String password) {
        page.fill("input[name=user]", "admin");
        page.fill("input[name=password]", password);
        page.click("button[type=submit]");
    }

    /**
     * Signs in as the administrator with the one-time password, and changes the password to
     * {@link ConsoleHttp#PASSWORD}.
     */
    static void signInFirstTime(Page page, String password) {
        signIn(page, password);
        page.waitForURL(Pattern.compile("/password\\?next=.*$"));
        page.fill("input[name=new_password]", ConsoleHttp.PASSWORD);
        page.fill("input[name=new_password_again]", ConsoleHttp.PASSWORD);
        page.click("button.primary");
        page.waitForURL("**/");
    }

    /** Saves a full-page screenshot in target/screenshots. */
    static void screenshot(Page page, String name) {
        page.screenshot(new Page.ScreenshotOptions()
                .setPath(SCREENSHOTS.resolve(name + ".png"))
                .setFullPage(true));
    }
}
