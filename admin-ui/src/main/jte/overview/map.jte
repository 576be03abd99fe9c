@param boolean model
@if(model)
@template.fleet.map(title = "Fleet map")
@endif
