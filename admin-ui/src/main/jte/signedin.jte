@param String model
<section class="card">
    <h1>Signed in</h1>
    <p><a href="${model}">Continue</a></p>
</section>
