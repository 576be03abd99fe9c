@import io.rollcall.server.admin.event.EventsModel
@import io.rollcall.server.admin.web.Formats
@import java.time.Instant
@import java.util.Optional
@param String name
@param Optional<Instant> value
@param String ofDateAlone
!{var label = Formats.capitalized(name);}
<div class="bound">
    <label for="events-${name}">${label} (${Formats.ZONE.getId()})</label>
    <input type="date" id="events-${name}" name="${name}" value="${EventsModel.date(value)}" max="9999-12-31"
        data-preserve>
    <%-- A browser's time field submits nothing until all of its parts are filled in. --%>
    <input class="time" type="text" id="events-${name}-time" name="${name}-time" placeholder="${ofDateAlone}"
        value="${EventsModel.time(value, ofDateAlone)}" maxlength="8" aria-label="${label}: time of day" data-preserve>
</div>
