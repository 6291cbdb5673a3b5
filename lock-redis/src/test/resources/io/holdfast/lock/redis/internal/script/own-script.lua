-- @include common/fencing.lua: microseconds
return {microseconds()}
