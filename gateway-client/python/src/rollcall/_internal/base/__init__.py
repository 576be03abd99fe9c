"""The values, errors and checks of input that all other packages use."""
