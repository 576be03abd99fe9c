# Converts Surefire's XML reports into the one-line test results that scripts/test reads. Matching the XML line by line
# works because Surefire writes each start tag on a single line.

function attribute(name,    value) {
  if (!match($0, " " name "=\"[^\"]*\"")) return ""
  value = substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
  gsub(/&#10;/, "\\n", value)
  gsub(/&#(9|13);|\t/, " ", value)
  gsub(/&quot;/, "\"", value)
  gsub(/&apos;/, "'", value)
  gsub(/&lt;/, "<", value)
  gsub(/&gt;/, ">", value)
  gsub(/&amp;/, "\\&", value)
  return value
}

function report(outcome, message,    file) {
  file = FILENAME
  sub(/TEST-/, "", file)
  sub(/\.xml$/, "", file)
  # List the test's log files. CLASS.txt contains the stack trace. CLASS-output.txt is listed only if the test or its
  # gateways logged something.
  printf "%s\t%s\t%s\t%s\n", outcome, test, message, file ".txt" ((getline ignored <(file "-output.txt")) > 0 ? "\\n     " file "-output.txt" : "")
  close(file "-output.txt")
  test = ""
}

/^ *<testcase / {
  test = attribute("classname")
  sub(/.*\./, "", test)
  if (attribute("name")) test = test "#" attribute("name")
  if (/\/>$/) report("passed")
}
test && /^ *<(failure|error)[ >]/ { report("failed", attribute("type") ": " attribute("message")) }
test && /^ *<skipped/ {
  reason = attribute("message")
  if (!reason) { # A test that was skipped by a failed assumption has the reason only in its stack trace.
    reason = $0
    sub(/.*(TestAbortedException|Assumption failed): /, "", reason)
  }
  sub(/^Assumption failed: /, "", reason)
  report("skipped", reason)
}
test && /^ *<\/testcase>/ { report("passed") }
