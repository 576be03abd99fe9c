package io.rollcall.server.admin.web;

import io.rollcall.server.tenant.blocklist.MemberCertificate;

/** Builds the URLs of the pages that block and unblock a certificate. */
public final class CertificateLinks {
    private CertificateLinks() {}

    /**
     * @param member the identity to which the certificate was issued, such as {@code alpha/node/7} or
     *     {@code alpha/operator/ana}
     */
    public static String block(String member, String serial) {
        return "/certificates/block" + query(member, serial);
    }

    public static String unblock(MemberCertificate certificate) {
        return "/certificates/unblock" + query(certificate.member(), certificate.serial());
    }

    private static String query(String member, String serial) {
        return new QueryString().with("member", member).with("serial", serial).toString();
    }
}
