package host;

import static org.springframework.boot.WebApplicationType.NONE;
import static org.springframework.boot.WebApplicationType.SERVLET;

import io.rollcall.client.GatewayClient;
import java.util.Scanner;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.web.servlet.support.SpringBootServletInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContextManager;

/** Starts the client guide's configuration class in the place that the argument names, and stops it on request. */
@SpringBootApplication
public class SpringHost extends SpringBootServletInitializer {
    @SpringBootTest
    static class MockTest {}

    @SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
    static class RandomPortTest {}

    static class Empty {}

    public static void main(String[] args) throws Exception {
        ConfigurableApplicationContext context = start(args[0]);
        Scanner input = new Scanner(System.in);
        System.out.println("port: " + context.getEnvironment().getProperty("local.server.port"));
        input.nextLine();
        context.close();
        System.out.println("closed");
        input.nextLine();
    }

    private static ConfigurableApplicationContext start(String place) throws Exception {
        SpringApplicationBuilder application = new SpringApplicationBuilder(SpringHost.class);
        switch (place) {
            case "mock test":
                return test(new MockTest());
            case "random port test":
                return test(new RandomPortTest());
            case "no web server":
                ConfigurableApplicationContext worker = application.web(NONE).run();
                worker.getBean(GatewayClient.class).nodes();
                return worker;
            case "closed child":
                ConfigurableApplicationContext parent = application.run();
                new SpringApplicationBuilder(Empty.class).parent(parent).web(NONE).run().close();
                return parent;
            case "management port":
                return application.run("--management.server.port=0", "--management.server.address=127.0.0.1");
            case "parent":
                return new SpringApplicationBuilder(Empty.class).child(SpringHost.class).web(SERVLET).run();
            case "lazy":
                return application.lazyInitialization(true).run();
            case "new context": // This is how the developer tools restart an application.
                application.run().close();
                return new SpringApplicationBuilder(SpringHost.class).run();
            case "paused": // Spring's tests pause a cached context while they use another.
                ConfigurableApplicationContext paused = application.run();
                paused.pause();
                paused.restart();
                return paused;
            default:
                throw new IllegalArgumentException(place);
        }
    }

    /** Prepares a test in the same way as Spring's JUnit extension. */
    private static ConfigurableApplicationContext test(Object test) throws Exception {
        TestContextManager manager = new TestContextManager(test.getClass());
        manager.prepareTestInstance(test);
        return (ConfigurableApplicationContext) manager.getTestContext().getApplicationContext();
    }
}
