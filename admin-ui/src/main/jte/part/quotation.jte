@import io.rollcall.text.Printable
@param int node
@param String message
<span class="quotation">node ${node} reports <bdi>${Printable.quotation(message)}</bdi></span>