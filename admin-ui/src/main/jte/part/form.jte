@import io.rollcall.server.admin.web.FormOrigin
@import io.rollcall.server.admin.web.FormSubmissions
@param String csrf
<%-- The hidden fields of every form that changes something. --%>
<input type="hidden" name="csrf" value="${csrf}"><input type="hidden" name="form_id" value="${FormSubmissions.newId()}"
    autocomplete="off">
!{var origin = FormOrigin.current();}
<input type="hidden" name="form_page" value="${origin.page()}">
@for(var subject : origin.subjects())<input type="hidden" name="subject" value="${subject}">@endfor
