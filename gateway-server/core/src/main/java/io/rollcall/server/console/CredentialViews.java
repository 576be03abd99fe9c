package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleReports.CertificateView;
import io.rollcall.adminui.ConsoleReports.ConnectionView;
import io.rollcall.adminui.ConsoleReports.CredentialLife;
import io.rollcall.adminui.ConsoleReports.TokenView;
import io.rollcall.server.identity.CertificateFacts;
import io.rollcall.server.identity.ConnectionFacts;

/** Converts what identity knows of credentials to what the console shows. */
final class CredentialViews {
    private CredentialViews() {}

    static ConnectionView of(ConnectionFacts connection) {
        CertificateFacts certificate = connection.certificate();
        return new ConnectionView(
                connection.address(),
                new CertificateView(
                        connection.spiffeId(),
                        certificate.subject(),
                        certificate.issuer(),
                        certificate.serial(),
                        certificate.fingerprint(),
                        certificate.from(),
                        certificate.until()),
                connection.token().map(token -> new TokenView(token.id(), token.until())));
    }

    /** @param owner the namespace; empty: the gateway */
    static CredentialLife life(String owner, CertificateFacts certificate) {
        return new CredentialLife(
                owner, certificate.subject(), certificate.serial(), certificate.from(), certificate.until());
    }
}
