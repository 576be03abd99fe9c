@param String kind
<svg data-kind="${kind}" aria-hidden="true"><rect width="12" height="12" rx="2"/></svg>