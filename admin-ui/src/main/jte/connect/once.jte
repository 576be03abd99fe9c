@import io.rollcall.server.registry.BootstrapPolicy
@param BootstrapPolicy policy
@if(policy == BootstrapPolicy.ONCE)
<p class="muted" data-testid="once">This namespace creates its cluster only once, so the programs do not run until you
    complete them. For samples that run as pasted, use a namespace with the policy "Experiment or cache".</p>
@endif
