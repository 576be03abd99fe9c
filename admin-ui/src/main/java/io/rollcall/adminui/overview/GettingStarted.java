package io.rollcall.adminui.overview;

/**
 * The getting-started card that the overview shows while the gateway has no nodes.
 *
 * @param isVisible whether to show the card, which is the case until a node has registered
 * @param address the address to which nodes connect
 */
public record GettingStarted(boolean isVisible, String address) {}
