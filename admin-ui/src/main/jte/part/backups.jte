@import io.rollcall.server.admin.web.Formats
@import io.rollcall.server.admin.view.BackupView
@param BackupView backup
<section class="card backups" id="backups" aria-labelledby="h-backups" data-testid="backups">
    <h2 id="h-backups">Backups</h2>
    <p>
        @if(backup.last().isEmpty())
            No backup has been recorded at this gateway.
        @elseif(backup.isUnreadable())
            The file <code>last-backup</code> in the data directory cannot be read. The next backup replaces it.
        @else
            The last backup at this gateway was made @template.part.ago(time = backup.last().get(), now = backup.now()),
            at <span class="nowrap">${Formats.timestamp(backup.last().get())}</span>.
        @endif
        @if(backup.isClustered())A backup at any gateway covers the whole gateway cluster.@endif
    </p>
    <p><strong>Copy the backups to another machine.</strong> They contain neither the master key nor the
        tenants' databases, so keep a separate copy of the configuration directory, and back up each database
        with its own tools.</p>
    <p class="muted">The Debian package writes a backup to <code>/var/backups/rollcall</code> every night.
        To make one now, and to see how it ended, run this as root on the gateway's host:</p>
    @template.part.command(text = "systemctl start rollcall-backup; journalctl -u rollcall-backup -n 20")
    <p class="muted">Without the package, run this every day as the gateway's user, with a directory that this user can
        write to:</p>
    @template.part.command(text = backup.command())
    <p class="muted">On Kubernetes, run this every day on the machine that keeps the backups:</p>
    @template.part.command(text = "(umask 077 && kubectl -n rollcall exec rollcall-0 -- rollcall-gateway backup -"
            + " > backup.tmp && mv backup.tmp backup.zip)")
</section>
