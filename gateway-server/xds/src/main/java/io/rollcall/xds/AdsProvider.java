package io.rollcall.xds;

import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.api.xds.XdsContext;
import io.rollcall.server.api.xds.XdsProvider;

/** Provides the ADS implementation of {@link XdsApi}. Loaded by {@link java.util.ServiceLoader}. */
public final class AdsProvider implements XdsProvider {
    @Override
    public XdsApi create(XdsContext context) {
        return new AdsApi(context);
    }
}
