<%-- The buttons of word.jte open these explanations. They are outside the live parts, so a refresh does not
     close them. --%>
<aside class="card help" id="about-epoch" popover aria-labelledby="h-about-epoch">
    <h2 id="h-about-epoch">Epoch</h2>
    <p>The clusters that are created in a namespace over time are numbered from 1, and a cluster's number is its epoch.
        A reset starts the next epoch, and so does each new run of an experiment.</p>
</aside>
<aside class="card help" id="about-term" popover aria-labelledby="h-about-term">
    <h2 id="h-about-term">Term</h2>
    <p>The nodes elect their own leader, and the term is the number of that election.
        A term that keeps rising means that the nodes keep losing their leader.</p>
</aside>
<aside class="card help" id="about-policy" popover aria-labelledby="h-about-policy">
    <h2 id="h-about-policy">Bootstrap policy</h2>
    <p>The policy decides what happens after all members have stopped. With <code>once</code>, new nodes
        wait for a member to return with its data. With <code>when-empty</code>, they create a new, empty cluster.</p>
</aside>
