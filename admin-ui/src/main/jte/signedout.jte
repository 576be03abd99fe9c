@param String model
<section class="card">
    <h1>Signed out</h1>
    <p>You are still signed in at your single sign-on provider, so anyone who uses this browser can sign in again as
        you.</p>
    <a class="button primary" href="${model}">Sign out of the provider</a>
    <a class="button" href="/signin">Sign in again</a>
</section>
