@import io.rollcall.server.tenant.deletion.NamespaceDeleter.Cause
@import io.rollcall.server.admin.namespace.UnservedModel
@import io.rollcall.server.admin.web.Formats
@param UnservedModel model
@if(!model.rows().isEmpty())
<section class="card" aria-labelledby="h-unserved" data-testid="unserved">
    <h2 id="h-unserved">Not served</h2>
    <p class="small">These namespaces still have data. @if(model.hasDamage())If it is damaged,
        keep the nodes running, and follow the advice on the <a href="/">overview</a>.
        @endif A name cannot be used for a new namespace until its data is deleted.</p>
    <table class="table stack">
        <thead><tr>
            <th scope="col">Name</th>
            <th scope="col">State</th>
            <th scope="col" class="right">Stored nodes</th>
            <th scope="col"><span class="sr">Action</span></th>
        </tr></thead>
        <tbody>
        @for(var namespace : model.rows())
            <tr>
                <th scope="row">${namespace.name().value()}</th>
                <td data-label="State">${UnservedModel.label(namespace.cause())}</td>
                <td data-label="Stored nodes" class="right num">
                    @if(namespace.cause() == Cause.DAMAGED)<span class="muted">unknown</span>
                    @else${Formats.number(namespace.nodes())}@endif
                </td>
                <td class="right">
                    @if(model.canDelete() && namespace.cause() != Cause.DELETING)
                        !{String name = namespace.name().value();}
                        <a id="delete-${name}" href="/namespaces/${name}/delete">Delete<span class="sr">
                                ${name}</span></a>
                    @endif
                </td>
            </tr>
        @endfor
        </tbody>
    </table>
</section>
@endif
