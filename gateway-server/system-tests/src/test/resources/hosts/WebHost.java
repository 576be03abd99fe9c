package host;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Registers the port of its own web server. */
@SpringBootApplication
@RestController
public class WebHost {
    @GetMapping("/")
    String greet() {
        return "hello from WebFlux";
    }

    public static void main(String[] args) {
        int port = SpringApplication.run(WebHost.class, "--server.address=127.0.0.1", "--server.port=0")
                .getEnvironment()
                .getProperty("local.server.port", int.class);
        GatewayClient.builder().settings(System::getProperty).build().register(NodeDescription.of("127.0.0.1", port));
        System.out.println("registered");
    }
}
