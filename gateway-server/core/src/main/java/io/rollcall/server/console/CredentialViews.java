package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleReports.CertificateValidity;
import io.rollcall.adminui.ConsoleReports.CertificateView;
import io.rollcall.adminui.ConsoleReports.ConnectionView;
import io.rollcall.adminui.ConsoleReports.TokenView;
import io.rollcall.server.auth.ConnectionInfo;
import io.rollcall.server.auth.cert.CertificateInfo;

/** Converts connection and certificate details to the console's view types. */
final class CredentialViews {
    private CredentialViews() {}

    static ConnectionView of(ConnectionInfo connection) {
        CertificateInfo certificate = connection.certificate();
        return new ConnectionView(
                connection.address(),
                new CertificateView(
                        connection.spiffeId(),
                        certificate.subject(),
                        certificate.issuer(),
                        certificate.serial(),
                        certificate.fingerprint(),
                        certificate.notBefore(),
                        certificate.notAfter()),
                connection.token().map(token -> new TokenView(token.id(), token.validUntil())));
    }

    /**
     * @param owner the namespace that the certificate belongs to, or an empty string for the gateway's own certificate
     */
    static CertificateValidity validity(String owner, CertificateInfo certificate) {
        return new CertificateValidity(
                owner, certificate.subject(), certificate.serial(), certificate.notBefore(), certificate.notAfter());
    }
}
