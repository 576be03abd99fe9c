package host;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A web server that the client guide's configuration class registers. */
@SpringBootApplication
@RestController
public class WebHost {
    @GetMapping("/")
    String greet() {
        return "hello from WebFlux";
    }

    public static void main(String[] args) {
        SpringApplication.run(WebHost.class, "--server.address=127.0.0.1", "--server.port=0");
        System.out.println("registered");
    }
}
