@import io.rollcall.server.admin.account.Accounts
<label for="new_password">New password (at least ${Accounts.MIN_PASSWORD_LENGTH} characters)</label>
<input id="new_password" name="new_password" type="password" autocomplete="new-password"
    minlength="${Accounts.MIN_PASSWORD_LENGTH}" maxlength="200" required>
<label for="new_password_again">Confirm new password</label>
<input id="new_password_again" name="new_password_again" type="password" autocomplete="new-password" maxlength="200"
    required>
