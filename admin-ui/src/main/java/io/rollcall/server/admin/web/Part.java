package io.rollcall.server.admin.web;

/**
 * A section of a page that is refreshed as a unit. A refresh transfers only the parts that have changed, so content
 * that changes together belongs in the same part.
 *
 * @param id the element id, which must be unique on the page and consist of letters, digits and '-'
 * @param template the name of the template, whose output may be empty
 * @param model the template's model
 */
public record Part(String id, String template, Object model) {}
