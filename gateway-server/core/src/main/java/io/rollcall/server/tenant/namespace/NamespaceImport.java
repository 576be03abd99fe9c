package io.rollcall.server.tenant.namespace;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.reload.WatchedFiles.AlarmText;
import io.rollcall.server.base.system.StartRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Imports the namespaces of a single gateway's configuration file, at startup and whenever their files change. If a
 * file is invalid, the namespace keeps its previous record, an alarm is raised, and the import is retried every second.
 * Other namespaces are not affected.
 *
 * <p>This class is not thread-safe. It is used first by the startup thread and then by the reloader thread.
 */
public final class NamespaceImport implements Reloadable {
    private static final AlarmText NOT_RELOADED = new AlarmText(
            "the new trust bundle, CRL, signing keys or settings cannot be used",
            "the previous trust policy stays active");
    private static final AlarmText NOT_SERVED = new AlarmText(
            "the trust bundle, CRL, signing keys or settings cannot be used",
            "the namespace is not served: its callers are refused, but its nodes stay registered;"
                    + " loading is retried every second");

    private final NamespaceEditor editor;
    private final TrustPolicyLoader loader;
    private final ReloadReports reports;
    private final Map<NamespaceName, WatchedFiles> watched = new TreeMap<>();
    private final Map<NamespaceName, Section> sections = new HashMap<>();
    private boolean isStarting = true;

    /**
     * The parts of the configuration that define one namespace. If any of them changes, the namespace is imported
     * again.
     */
    private record Section(NamespaceConfig trust, NamespaceSettings settings, boolean dev) {}

    /**
     * Runs the first import.
     *
     * @throws StartRefusedException if a bundle contains a development CA outside development mode
     */
    public NamespaceImport(
            GatewayConfig config, NamespaceEditor editor, TrustPolicyLoader loader, ReloadReports reports) {
        this.editor = editor;
        this.loader = loader;
        this.reports = reports;
        configure(config);
        files().forEach(WatchedFiles::loadInitially);
        isStarting = false;
    }

    /**
     * Imports the changes that the constructor has postponed because they need a lot of memory. Call this method once
     * the registry is loaded, so that the memory budget is accurate, and before nodes are served.
     */
    public void finishStart() {
        files().stream().filter(WatchedFiles::isPending).forEach(WatchedFiles::loadInitially);
        checkExpiry();
    }

    static AlarmText alarmText(boolean isServed) {
        return isServed ? NOT_RELOADED : NOT_SERVED;
    }

    @Override
    public void configure(GatewayConfig config) {
        Set<NamespaceName> names = config.ownSettings().keySet();
        Maps.filterKeys(watched, name -> !names.contains(name)).values().forEach(WatchedFiles::clearAlarm);
        watched.keySet().retainAll(names);
        sections.keySet().retainAll(names);
        try {
            editor.retireAllExcept(names);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (NamespaceConfig namespace : config.namespaces()) {
            NamespaceSettings settings =
                    Objects.requireNonNull(config.ownSettings().get(namespace.name()));
            Section section = new Section(namespace, settings, config.get(Setting.DEV));
            if (!section.equals(sections.put(namespace.name(), section))) {
                watched.put(namespace.name(), watch(section));
            }
        }
    }

    private WatchedFiles watch(Section section) {
        NamespaceName name = section.trust().name();
        return new WatchedFiles(
                FileWatch.notLoaded(section.trust().files()),
                reports,
                Subject.of(AlarmType.TRUST_POLICY, name),
                () -> alarmText(loader.policies().serves(name)),
                () -> editor.importSection(section.trust().trustOnDisk(), section.settings(), isStarting));
    }

    @Override
    public List<WatchedFiles> files() {
        return List.copyOf(watched.values());
    }

    @Override
    public void fetch() {
        loader.fetchKeys();
    }

    @Override
    public void checkExpiry() {
        // If the gateway serves no namespace at all, it raises an alarm that lists the namespaces that it fails to
        // serve. This method runs every second, so it collects their names only when that alarm needs them.
        loader.updateAlarms(loader.policies().isEmpty() ? Sets.union(watched.keySet(), editor.retired()) : Set.of());
    }
}
