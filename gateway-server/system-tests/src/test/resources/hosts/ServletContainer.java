import java.util.Scanner;
import java.util.logging.ConsoleHandler;
import java.util.logging.Logger;
import org.apache.catalina.Context;
import org.apache.catalina.startup.Tomcat;

/** Deploys an unpacked WAR in Tomcat, and undeploys it on request: ServletContainer BASE WAR PORT */
public class ServletContainer {
    private static final Logger LEAKS = Logger.getLogger("org.apache.catalina.loader");

    public static void main(String[] args) throws Exception {
        LEAKS.addHandler(new ConsoleHandler()); // Spring Boot removes the root logger's handler.
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(args[0]);
        tomcat.setPort(Integer.parseInt(args[2]));
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        tomcat.setAddDefaultWebXmlToWebapp(false);
        Context application = tomcat.addWebapp("", args[1]);
        tomcat.start();
        Scanner input = new Scanner(System.in);
        System.out.println("port: " + tomcat.getConnector().getLocalPort());
        input.nextLine();
        tomcat.getHost().removeChild(application);
        System.out.println("closed");
        input.nextLine();
        tomcat.stop();
    }
}
