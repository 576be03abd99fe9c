@param String style
@param String label
!{String path = style.equals("active") ? "M1.5 6a4.5 4.5 0 109 0 4.5 4.5 0 10-9 0"
        : style.equals("failed") ? "M2 2l8 8M10 2l-8 8"
        : label.equals("stopped") ? "M2 2h8v8H2z" : "M1.5 5h9v2h-9z";}
<span class="state ${style}"><svg viewBox="0 0 12 12" aria-hidden="true"><path d="${path}"/></svg>${label}</span>