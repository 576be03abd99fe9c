<%-- The fill of a band that stands for a time without a leader --%>
<svg class="patterns" aria-hidden="true"><defs>
    <pattern id="hatched" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
        <rect class="gap-ground" width="7" height="7"/><rect class="gap-line" width="3.5" height="7"/>
    </pattern>
</defs></svg>
