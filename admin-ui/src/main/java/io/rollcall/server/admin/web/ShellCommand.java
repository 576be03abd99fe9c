package io.rollcall.server.admin.web;

import io.rollcall.server.admin.view.GatewayView;

/**
 * Formats the shell commands that fetch the same data as a page, for the page's "API" menu. The commands assume that
 * the credentials are at the relative paths that the manual's identity guide uses, such as {@code alpha/node-1}.
 */
public final class ShellCommand {
    private ShellCommand() {}

    /** Returns a {@code rollcall} command line that authenticates with the credentials of node {@code id}. */
    public static String ofNode(String subcommand, String gateway, String namespace, int id) {
        return "rollcall " + subcommand + " --target " + gateway + " --credentials " + namespace + "/node-" + id;
    }

    /**
     * Returns a curl command that fetches a page's JSON with the API token in {@code $TOKEN}.
     *
     * @param path the API path, including its query string
     */
    public static String curl(String path, GatewayView gateway) {
        String trust = gateway.console().hasOwnCertificate() ? "--cacert gateway/ca.pem " : "";
        // The shell's own echo keeps the token out of curl's arguments, which every user of the machine can see.
        return "echo \"Authorization: Bearer $TOKEN\" | curl " + trust + "-H @- '"
                + gateway.console().url() + path + "'";
    }
}
