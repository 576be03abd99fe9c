@import io.rollcall.server.admin.view.Issue
@import io.rollcall.server.admin.page.Formats
@import java.time.Instant
@param Issue issue
@param Instant now
<li class="alert" data-severity="${issue.severity().name().toLowerCase(java.util.Locale.ROOT)}">
    @template.part.severity(severity = issue.severity())
    <div>
        <p class="summary">${issue.summary()}</p>
        <p class="detail ${Formats.sentenceClass(issue.consequence())}">${issue.consequence()}</p>
        <p class="detail remedy ${Formats.sentenceClass(issue.remedy())}">${issue.remedy()}</p>
    </div>
    @template.part.ago(time = issue.since(), now = now)
</li>
