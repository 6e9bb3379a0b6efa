package children
