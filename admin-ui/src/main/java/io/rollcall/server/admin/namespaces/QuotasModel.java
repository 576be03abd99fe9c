package io.rollcall.server.admin.namespaces;

import io.rollcall.server.admin.view.QuotaReport;
import java.util.List;

/**
 * The model of a namespace's quotas page.
 *
 * @param mayChange whether the signed-in user may change quotas
 */
public record QuotasModel(String namespace, List<QuotaReport> quotas, boolean mayChange) {}
