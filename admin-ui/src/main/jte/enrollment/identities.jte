@import io.rollcall.server.admin.enrollment.EnrollmentModel
@import io.rollcall.server.admin.enrollment.EnrollmentQuery.Show
@import io.rollcall.server.admin.page.EnrollmentLinks
@import io.rollcall.server.admin.page.Formats
@import io.rollcall.server.admin.page.Parameters
@import io.rollcall.server.tenant.state.EnrolledIdentity.State
@param EnrollmentModel model
!{var selection = model.identities();}
!{var query = selection.query();}
<section class="card" aria-labelledby="h-identities" data-testid="identities">
    <div class="tools">
        <h2 id="h-identities">Identities</h2>
        @if(selection.total() > 0)
        <form class="filter" method="get" data-filter>
            <input type="search" id="filter-text" name="text" value="${query.text()}" maxlength="200" placeholder="Name, join token or pod" aria-label="Search by name, join token or pod" hx-preserve="true">
            <select id="filter-show" name="show" aria-label="Show" hx-preserve="true">
                <option value="">All identities</option>
                @for(var show : Show.values())<option value="${Parameters.enumValue(show)}" selected="${query.show().filter(show::equals).isPresent()}">${show.label()}</option>@endfor
            </select>
            @if(query.showsAllTokens())<input type="hidden" name="all_tokens" value="true">@endif
            <noscript><button class="button" type="submit">Filter</button></noscript>
        </form>
        <span class="found num" data-testid="found">@if(selection.found() == selection.total())${Formats.count(selection.total(), "identity", "identities")}@else${Formats.number(selection.found())} of ${Formats.number(selection.total())}@endif</span>
        @endif
    </div>
    @if(selection.total() == 0)
        <p class="muted">No node, operator or reader has enrolled.</p>
    @elseif(selection.rows().isEmpty())
        <p class="muted">No identities match this filter.</p>
    @else
    <table class="table stack enrollment">
        <thead><tr><th scope="col">Identity</th><th scope="col">State</th><th scope="col">Last renewal</th><th scope="col">CA</th><th scope="col">Enrolled</th><th scope="col"><span class="sr">Actions</span></th></tr></thead>
        <tbody>
        @for(var row : selection.rows())
        !{var identity = row.identity();}
        !{var name = identity.name().toString();}
        !{var id = name.replace('/', '-').replace(".", "--");}
        <tr data-identity="${name}" data-state="${row.state().label()}">
<th scope="row" class="wrap">@if(identity.name().nodeId().isPresent())<a id="${id}" href="/namespaces/${model.name()}/nodes/${identity.name().name()}">${name}</a>@else${name}@endif</th>
<td data-label="State" class="wrap">@template.enrollment.state(label = row.state().label(), isValid = row.state() == State.ENROLLED, revocation = identity.revocation())</td>
<td data-label="Last renewal">@template.enrollment.renewal(row = row, now = model.now())</td>
<td data-label="CA" class="num nowrap">${identity.authority()}@if(row.isOutdated()) <span class="tag">outdated</span>@endif</td>
<td data-label="Enrolled" class="wrap">@template.part.when(time = identity.enrolledAt(), now = model.now()) <span class="muted">with ${row.origin()}</span></td>
<td class="row-actions">@if(model.mayAdminister())@if(row.state() != State.REVOKED)<a class="button copy" id="revoke-${id}" href="${EnrollmentLinks.revoke(identity)}">Revoke…<span class="sr"> ${name}</span></a> @endif<a class="button copy" id="forget-${id}" href="${EnrollmentLinks.forget(identity)}">Forget…<span class="sr"> ${name}</span></a>@endif</td>
        </tr>
        @endfor
        </tbody>
    </table>
    @if(selection.rows().stream().anyMatch(row -> !row.isRenewalExact()))<p class="small">Renewals are stored only once a day. Where a time has “or later”, the last renewal can be up to a day more recent.</p>@endif
    @if(selection.rows().size() < selection.found())
    <nav class="pager" aria-label="Pagination">
        @if(query.page() > 1)<a class="button" id="page-previous" rel="prev" href="${model.url(query.onPage(query.page() - 1))}">Previous</a>@endif
        <span class="num">${Formats.number(selection.offset() + 1)} to ${Formats.number(selection.offset() + selection.rows().size())} of ${Formats.number(selection.found())}</span>
        @if(selection.hasNextPage())<a class="button" id="page-next" rel="next" href="${model.url(query.onPage(query.page() + 1))}">Next</a>@endif
    </nav>
    @endif
    @endif
</section>
