@param int minLength
<label for="new_password">New password (at least ${minLength} characters)</label>
<input id="new_password" name="new_password" type="password" autocomplete="new-password" minlength="${minLength}" maxlength="200" required>
<label for="new_password_again">Confirm new password</label>
<input id="new_password_again" name="new_password_again" type="password" autocomplete="new-password" maxlength="200" required>
